import{b as r,c as m,d as p,e as t,f as e}from"./chunk-TSENIPSV.js";import"./chunk-P2GF3CJ7.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
