import{b as r,c as m,d as p,e as t,f as e}from"./chunk-RM6HCYM5.js";import"./chunk-CBY73MRB.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
