import"./chunk-RR432ZL4.js";
