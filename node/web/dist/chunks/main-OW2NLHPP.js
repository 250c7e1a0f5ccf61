import"./chunk-K6RNWLRQ.js";
