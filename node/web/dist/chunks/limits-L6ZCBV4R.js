import{b as r,c as m,d as p,e as t,f as e}from"./chunk-BHAXSZK4.js";import"./chunk-HLTTCW2N.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
