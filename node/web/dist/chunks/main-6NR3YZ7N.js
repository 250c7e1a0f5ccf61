import"./chunk-2ZDH4GNJ.js";
