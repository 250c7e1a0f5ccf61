import{b as r,c as m,d as p,e as t,f as e}from"./chunk-ZCVYE2ZV.js";import"./chunk-4Y66NSNK.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
