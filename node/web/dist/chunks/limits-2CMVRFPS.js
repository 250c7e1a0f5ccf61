import{b as r,c as m,d as p,e as t,f as e}from"./chunk-4B73QDCK.js";import"./chunk-YRG2HVRM.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
