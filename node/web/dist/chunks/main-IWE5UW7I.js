import"./chunk-2SKS7CKL.js";
