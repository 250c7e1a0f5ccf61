import"./chunk-FW2DZ2SF.js";
