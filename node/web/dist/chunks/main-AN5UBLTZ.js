import"./chunk-75UQOYBH.js";
