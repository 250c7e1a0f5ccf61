import"./chunk-7WGUTGJW.js";
