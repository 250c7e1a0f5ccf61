import{b as r,c as m,d as p,e as t,f as e}from"./chunk-EPC4AP7B.js";import"./chunk-F547QZ4V.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
