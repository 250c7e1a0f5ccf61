import"./chunk-G7ACLYXM.js";
