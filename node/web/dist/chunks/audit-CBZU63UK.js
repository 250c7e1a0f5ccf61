import{a as r,b as m}from"./chunk-MQ3ICFU3.js";import"./chunk-SITJZ2IQ.js";import"./chunk-SSBKHTIT.js";import"./chunk-QXXIUL3O.js";import"./chunk-2SKS7CKL.js";export{m as Audit,r as search};
