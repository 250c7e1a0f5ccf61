import"./chunk-7PSCLD2T.js";
