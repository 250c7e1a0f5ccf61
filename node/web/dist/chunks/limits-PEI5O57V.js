import{b as r,c as m,d as p,e as t,f as e}from"./chunk-5FSRPM5X.js";import"./chunk-RR432ZL4.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
