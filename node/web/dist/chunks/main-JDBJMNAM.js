import"./chunk-TMQVY7AG.js";
