import"./chunk-LB4CDIW4.js";
