import"./chunk-P2GF3CJ7.js";
