import"./chunk-N7FUSMSJ.js";
