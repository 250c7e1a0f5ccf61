import"./chunk-ULDWOJKL.js";
