import{a as r,b as m}from"./chunk-DZHMU5AY.js";import"./chunk-PFU7PJFJ.js";import"./chunk-5P2UK4VM.js";import"./chunk-YGPASMWS.js";import"./chunk-H5D5BFF6.js";export{m as Audit,r as search};
