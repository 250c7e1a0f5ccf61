import"./chunk-BFJ4Y4MD.js";
