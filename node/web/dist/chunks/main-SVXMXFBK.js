import"./chunk-HTM6HIOH.js";
