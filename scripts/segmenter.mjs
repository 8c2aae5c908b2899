// The build puts this segmenter in the place of `Intl.Segmenter`, which ink and string-width call.
// Node's own one kills the process if ICU's data is incomplete (nodejs/node#51752), as on RHEL and Fedora.
export { Segmenter as 'Intl.Segmenter' } from 'unicode-segmenter/intl-adapter';
