import{b as r,c as m,d as p,e as t,f as e}from"./chunk-CCOUL6QY.js";import"./chunk-7PSCLD2T.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
