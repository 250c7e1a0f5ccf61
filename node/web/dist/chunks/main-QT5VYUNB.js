import"./chunk-YC3MJHYJ.js";
