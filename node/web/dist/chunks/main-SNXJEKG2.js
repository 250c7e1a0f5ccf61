import"./chunk-C2V7LWQH.js";
