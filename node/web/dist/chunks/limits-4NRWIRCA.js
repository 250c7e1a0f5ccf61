import{b as r,c as m,d as p,e as t,f as e}from"./chunk-6GRI2EH4.js";import"./chunk-H6HF7ANX.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
