import"./chunk-RIOMAAHJ.js";
