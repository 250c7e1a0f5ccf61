import{a as r,b as m}from"./chunk-SX2PEJBY.js";import"./chunk-ABSTVK4R.js";import"./chunk-Z76QHFT2.js";import"./chunk-AFLIQ4GT.js";import"./chunk-KVK75O2T.js";export{m as Audit,r as search};
