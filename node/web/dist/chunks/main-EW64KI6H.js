import"./chunk-2JIKSIXO.js";
