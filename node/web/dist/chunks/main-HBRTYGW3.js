import"./chunk-UWOUAKJQ.js";
