import"./chunk-KVK75O2T.js";
