import{b as r,c as m,d as p,e as t,f as e}from"./chunk-H7FX3BG5.js";import"./chunk-EWLMV45O.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
