import"./chunk-2X7SSNKD.js";
